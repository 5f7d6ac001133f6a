// Sends the files of a gallery's form, also dropped ones, one after the other with a progress bar. Files that fail stay in the form.

/** @type {Promise<typeof import('../../wwwroot/js/request.js')>} */
const requests = import(`${document.querySelector('link[href^="/js/request.js"]')?.getAttribute('href')}`);

// How often a file is sent while the server is busy, and the longest pause between, in seconds. The server saves it once.
const maxAttempts = 4;
const maxPause = 30;

const form = document.querySelector('form#upload');
if (form instanceof HTMLFormElement) enhance(form);

// The address in the page contains the version. With another address, the browser would run the script a second time.
const board = import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);

/** @param {HTMLFormElement} form */
function enhance(form) {
  const part = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (form.querySelector(selector));
  const input = /** @type {HTMLInputElement} */ (part('[type=file]'));
  const button = /** @type {HTMLButtonElement} */ (part('button'));
  const progress = /** @type {HTMLProgressElement} */ (part('progress'));
  const [faults, status] = [part('.fault'), part('.saved')];

  /** @type {File[]} The files that are being sent. Dropping adds more. */
  let queue = [];

  /**
   * @param {FormData} fields
   * @param {number} index
   */
  async function send(fields, index) {
    /** @param {ProgressEvent} sent */
    const report = sent => {
      progress.max = queue.length;
      progress.value = index + sent.loaded / sent.total;
    };
    for (let attempt = 1; ; attempt++) {
      const answer = await (await requests).postFile(form.action, fields, { report });
      const asked = Number(answer.getResponseHeader('Retry-After'));
      // A server that refuses a large request early can close the connection before the browser reads its answer.
      const pause = answer.status === 0 ? 2 : asked;
      if (![0, 429, 503].includes(answer.status) || !(pause > 0 && pause <= maxPause) || attempt === maxAttempts) return answer;
      await new Promise(done => setTimeout(done, pause * 1000));
    }
  }

  /**
   * @param {File} file
   * @param {Document} page
   */
  function showFault(file, page) {
    const [line, name] = [document.createElement('p'), document.createElement('bdi')];
    const reason = page.querySelector('#upload .fault span') ?? page.querySelector('main p');
    name.textContent = file.name;
    line.append(name, `: ${reason?.textContent || form.dataset.failed}`);
    faults.append(line);
  }

  async function showGrid() {
    const answer = await (await requests).request(form.action);
    const grid = new DOMParser().parseFromString(await answer.text(), 'text/html').getElementById('grid');
    if (grid) document.getElementById('grid')?.replaceWith(grid);
  }

  async function sendAll() {
    const fields = new FormData(form);
    const failed = new DataTransfer();
    let [saved, isPending, address] = [0, false, ''];
    [button.disabled, progress.hidden, progress.value, faults.textContent] = [true, false, 0, ''];
    for (const [index, file] of queue.entries()) {
      status.textContent = `${form.dataset.sending}`.replace('{0}', `${index + 1}`).replace('{1}', `${queue.length}`);
      fields.set(input.name, file);
      fields.set('oneOfSeveral', `${queue.length > 1}`);
      const answer = await send(fields, index);
      const page = new DOMParser().parseFromString(answer.responseText, 'text/html');
      const question = page.getElementById('replace');
      if (question && queue.length === 1) {
        queue = [];
        form.replaceWith(question);
        return question.focus();
      }
      // An expired session leads to the page to sign in, which also has the status 200.
      const isPicture = answer.status === 200 && page.querySelector('.picture');
      if (isPicture || answer.status === 204 || answer.status === 202) {
        [saved, isPending, address] = [saved + 1, isPending || answer.status === 202, answer.responseURL];
      } else if (answer.status === 200) {
        queue = [];
        return location.assign(answer.responseURL);
      } else if (question) {
        queue.push(file); // further files were dropped meanwhile, so it gets a number like them
      } else {
        failed.items.add(file);
        showFault(file, page);
      }
    }
    const count = queue.length;
    [queue, button.disabled, progress.hidden, input.files] = [[], false, true, failed.files];
    status.textContent = saved === 0 ? '' : (await board).counted(form.dataset.saved, saved);
    if (failed.files.length === 0) location.assign(count === 1 ? address : `${form.action}?saved=${saved}${isPending ? '&pending=1' : ''}`);
    else if (saved > 0) await showGrid().catch(() => { /* the pictures appear with the next page */ });
  }

  /** @param {FileList | null} files */
  function add(files) {
    const isIdle = queue.length === 0;
    queue.push(...(files ?? []));
    if (isIdle && queue.length > 0) sendAll();
  }

  form.addEventListener('submit', event => {
    event.preventDefault();
    add(input.files);
  });
  window.addEventListener('beforeunload', event => {
    if (queue.length > 0) event.preventDefault();
  });

  // A picture of this page that is dragged also counts as a file.
  let isFromPage = false;
  const hasFiles = (/** @type {DragEvent} */ event) => !isFromPage && event.dataTransfer?.types.includes('Files');
  document.addEventListener('dragstart', () => { isFromPage = true; });
  document.addEventListener('dragend', () => { isFromPage = false; });
  document.addEventListener('dragleave', () => form.classList.remove('dropping'));
  document.addEventListener('dragover', event => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    form.classList.add('dropping');
  });
  document.addEventListener('drop', event => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    form.classList.remove('dropping');
    if (form.isConnected) add(event.dataTransfer?.files ?? null);
  });
  part('.hint').hidden = false;
}
