// What scripts add to the components of the pages for settings (Pages/Frame).

/** Not all browsers open the row of the form that the address names. */
function openNamedForm() {
  const row = document.getElementById(location.hash.slice(1))?.closest('details');
  if (row) row.open = true;
}

/**
 * Pages without HTTPS have no clipboard, so the text is selected and copied the older way.
 * @param {HTMLElement} button
 */
async function copy(button) {
  const text = /** @type {HTMLElement} */ (button.previousElementSibling);
  getSelection()?.selectAllChildren(text);
  try {
    await navigator.clipboard.writeText(text.textContent ?? '');
  } catch {
    if (!document.execCommand('copy')) return;
  }
  button.textContent = button.dataset.copied ?? '';
}

document.addEventListener('click', event => {
  const target = /** @type {HTMLElement} */ (event.target);
  if (target.dataset.copied) void copy(target);
  if ('prints' in target.dataset) print();
  // A checkbox with data-selects="NAME" checks all those with this name.
  if (target instanceof HTMLInputElement && target.dataset.selects) {
    for (const box of document.getElementsByName(target.dataset.selects)) /** @type {HTMLInputElement} */ (box).checked = target.checked;
  }
});
addEventListener('hashchange', openNamedForm);
openNamedForm();
