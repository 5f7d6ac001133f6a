// Gets a subscription from the browser, and sends it with the form of the page that turns on push notifications.

const form = /** @type {HTMLFormElement} */ (document.querySelector('#push'));
const status = /** @type {HTMLElement} */ (form.querySelector('#push-status'));
const button = /** @type {HTMLButtonElement} */ (form.querySelector('button'));

/** @param {string} name */
const field = name => /** @type {HTMLInputElement} */ (form.elements.namedItem(name));

/** @returns {Promise<PushSubscriptionJSON>} */
async function subscribe() {
  await navigator.serviceWorker.register('/worker.js');
  const { pushManager } = await navigator.serviceWorker.ready;
  // An earlier subscription can be for another key, or for another person who has used this browser.
  await (await pushManager.getSubscription())?.unsubscribe();
  return (await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: field('key').value })).toJSON();
}

/** @param {SubmitEvent} event */
async function turnOn(event) {
  event.preventDefault();
  button.disabled = true;
  try {
    // Safari asks only as the direct result of a click.
    if ((await Notification.requestPermission()) !== 'granted') {
      status.textContent = form.dataset.denied ?? '';
      return;
    }
    const { endpoint, keys } = await subscribe();
    field('endpoint').value = endpoint ?? '';
    field('p256dh').value = keys?.p256dh ?? '';
    field('auth').value = keys?.auth ?? '';
    form.submit();
  } catch {
    status.textContent = form.dataset.failed ?? '';
  } finally {
    button.disabled = false;
  }
}

if ('serviceWorker' in navigator && 'PushManager' in globalThis && 'Notification' in globalThis) {
  status.textContent = '';
  button.disabled = false;
  form.addEventListener('submit', turnOn);
}
