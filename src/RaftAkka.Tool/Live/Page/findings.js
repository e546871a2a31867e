import { linkTo } from './lookup.js';
import { create, setText } from './text.js';

/** The list of problems. An entry stays the same element, so its details stay open. */
export class Findings {
  #list;
  #entries = new Map();

  /** @param {HTMLUListElement} list */
  constructor(list) {
    this.#list = list;
  }

  /** Shows one entry for each key, and returns their number. */
  draw(findings) {
    const byKey = Map.groupBy(findings, finding => finding.key);
    for (const [key, entry] of this.#entries) {
      if (byKey.has(key)) continue;

      entry.item.remove();
      this.#entries.delete(key);
    }

    [...byKey].forEach(([key, same], at) => {
      if (!this.#entries.has(key)) this.#entries.set(key, new Entry());
      const entry = this.#entries.get(key);
      entry.draw(same[0], key.startsWith('silent/') ? [same[0].text] : same.map(finding => finding.text));
      if (this.#list.children[at] !== entry.item) this.#list.insertBefore(entry.item, this.#list.children[at] ?? null);
    });
    this.#list.hidden = byKey.size === 0;
    return byKey.size;
  }
}

class Entry {
  #title = create('h3');
  #text = create('p');
  #commands = create('div');
  #drawnCommands = '[]';
  #link = create('a', {}, 'Look up this aggregate');
  #instances = create('span');
  #trace = create('pre');
  #details = create('details', {}, create('summary', {}, 'Details'), this.#trace);
  item = create('li', {}, this.#title, this.#text, this.#commands, create('p', { className: 'origin' }, this.#link, this.#instances), this.#details);

  // A server is in both groups of an application, which may say the same about it.
  draw({ title, instances = [], commands = [], details, aggregate }, texts) {
    setText(this.#title, title);
    setText(this.#text, [...new Set(texts)].join(' '));
    setText(this.#instances, instances.length > 0 ? `Reported by ${instances.join(', ')}` : '');
    setText(this.#trace, details ?? '');
    this.#details.hidden = !details;
    this.#link.hidden = !aggregate;
    if (aggregate) this.#link.href = linkTo(aggregate);
    this.#drawCommands(commands);
  }

  // Each command has its own box, so that nobody copies all at once. Unchanged boxes keep the reader's selection.
  #drawCommands(commands) {
    const text = JSON.stringify(commands);
    if (text === this.#drawnCommands) return;

    this.#drawnCommands = text;
    this.#commands.replaceChildren(...commands.flatMap(({ effect, line }) => [create('p', { className: 'origin' }, `${effect}:`), create('pre', {}, line)]));
  }
}
