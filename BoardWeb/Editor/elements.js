/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Partial<HTMLElementTagNameMap[Name]>} [properties]
 * @returns {HTMLElementTagNameMap[Name]}
 */
export const make = (name, properties) => Object.assign(document.createElement(name), properties);

/** @type {(parent: ParentNode, selector: string) => HTMLElement} */
export const part = (parent, selector) => /** @type {HTMLElement} */ (parent.querySelector(selector));

/**
 * Waits until a script may change the text. An input method would lose the word that it is building. A form that is being posted may be
 * sent again, and another text would be a second post.
 * @param {import('./main.js').Host} host
 */
export async function settled(host) {
  while (host.isComposing || host.text.readOnly) await new Promise(done => setTimeout(done, 50));
}

/**
 * The saved text that is being edited; empty for a new one. Its lists keep their meaning, while newly typed numbers stay as they are.
 * @param {HTMLTextAreaElement} text
 */
export const storedIn = text => (text.form?.querySelector('[name=Version], [name=Replaces]') ? text.defaultValue : '');
