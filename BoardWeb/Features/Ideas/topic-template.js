// Puts the template of the chosen channel into the form for a new topic. What its author has written stays above it.

const channel = /** @type {HTMLSelectElement} */ (document.getElementById('channel'));
const text = /** @type {HTMLTextAreaElement} */ (document.querySelector('textarea[name=Body]'));
const templates = [...channel.options].flatMap(option => option.dataset.template?.trim() || []).sort((a, b) => b.length - a.length);

channel.addEventListener('change', () => {
  const written = text.value.trimEnd();
  const unused = templates.find(template => written.endsWith(template));
  const wanted = channel.selectedOptions[0]?.dataset.template;
  if (text.readOnly || !(unused || wanted)) return;
  text.value = [unused ? written.slice(0, -unused.length).trimEnd() : written, wanted].filter(Boolean).join('\n\n');
  text.dispatchEvent(new Event('change')); // for the editor
  channel.dispatchEvent(new Event('input', { bubbles: true })); // for the draft
});

export {};
