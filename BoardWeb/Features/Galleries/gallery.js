// Sends the form of a gallery with a progress bar. After an error, the chosen file stays in the form.

// Milliseconds. The server gives up earlier on a connection that is too slow.
const deadline = 1800000;

const form = document.getElementById('upload');

form?.addEventListener('submit', event => {
  event.preventDefault();
  const [button, progress, fault] = ['button', 'progress', '.fault'].map(part => form.querySelector(part));
  // fetch cannot report how much it has sent.
  const request = new XMLHttpRequest();
  request.open('POST', form.action);
  request.responseType = 'document';
  request.timeout = deadline;
  request.upload.onprogress = sent => Object.assign(progress, { max: sent.total, value: sent.loaded });
  // Without a value, the bar shows that the server is working.
  request.upload.onload = () => progress.removeAttribute('value');
  request.onloadend = () => {
    [button.disabled, progress.hidden] = [false, true];
    if (request.status === 200) return location.assign(request.responseURL);
    fault.textContent = request.response?.querySelector('#upload .fault, main p')?.textContent || form.dataset.failed;
  };
  [button.disabled, progress.hidden, progress.value, fault.textContent] = [true, false, 0, ''];
  request.send(new FormData(form));
});
