// The form for a new channel asks for a time zone only if its kind uses one, and suggests that of the browser.

const kind = /** @type {HTMLSelectElement} */ (document.getElementById('channel-kind'));
const zone = /** @type {HTMLInputElement} */ (document.getElementById('time-zone'));
const field = /** @type {HTMLElement} */ (document.getElementById('zone-field'));

function show() {
  field.hidden = !kind.selectedOptions[0]?.classList.contains('zoned');
  zone.disabled = field.hidden;
}

kind.addEventListener('change', () => {
  zone.value ||= Intl.DateTimeFormat().resolvedOptions().timeZone;
  show();
});
show();
