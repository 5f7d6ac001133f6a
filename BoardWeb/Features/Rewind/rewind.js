// Lets administrators enter the time of a rewind in their own time zone. Without this script, the time is UTC.

const time = document.getElementById('since');
const offset = document.getElementById('since-offset');
const zone = document.getElementById('since-zone');
// Milliseconds.
const minute = 60000;
const day = 24 * 60 * minute;

if (time instanceof HTMLInputElement && offset instanceof HTMLInputElement && zone) {
  const at = new Date(time.value ? Date.parse(`${time.value}Z`) - Number(offset.value) * minute : Date.now() - day);
  time.value = new Date(at.valueOf() - at.getTimezoneOffset() * minute).toISOString().slice(0, 16);
  // Summer time can have begun or ended since the chosen day, so the offset is that of this day.
  const note = () => {
    offset.value = `${-new Date(time.value || Date.now()).getTimezoneOffset()}`;
  };
  note();
  time.addEventListener('input', note);
  zone.textContent = zone.dataset.local ?? '';
}
