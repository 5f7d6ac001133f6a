// Lets people enter times in their own time zone. A hidden field after each one gets its offset. Without this script, times are UTC.

// Milliseconds.
const minute = 60000;

for (const offset of document.querySelectorAll('[type=datetime-local] + [name$=Offset]')) {
  const time = offset.previousElementSibling;
  if (!(time instanceof HTMLInputElement && offset instanceof HTMLInputElement)) continue;
  const at = new Date(Date.parse(`${time.value}Z`) - Number(offset.value) * minute);
  if (!Number.isNaN(at.valueOf())) time.value = new Date(at.valueOf() - at.getTimezoneOffset() * minute).toISOString().slice(0, 16);
  // Summer time can begin or end before the chosen day, so the offset is that of this day.
  const note = () => { offset.value = `${-new Date(time.value || Date.now()).getTimezoneOffset()}`; };
  note();
  time.addEventListener('input', note);
  const zone = time.labels?.[0].querySelector('[data-local]');
  if (zone) zone.textContent = zone.getAttribute('data-local');
}
