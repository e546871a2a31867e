import { linkTo } from './lookup.js';
import { boxesOf, create, setText } from './text.js';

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
      entry.draw(merged(same));
      if (this.#list.children[at] !== entry.item) this.#list.insertBefore(entry.item, this.#list.children[at] ?? null);
    });
    this.#list.hidden = byKey.size === 0;
    return byKey.size;
  }
}

// A server is in both groups of an application. It may have other problems in each, but other causes are the same.
function merged(same) {
  const join = (texts, separator) => [...new Set(texts)].filter(Boolean).join(separator);
  const text = same[0].key.startsWith('server/') ? join(same.map(one => one.text), ' ') : same[0].text;
  return { ...same[0], text, details: join(same.map(one => one.details), '\n') };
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

  draw({ title, text, instances = [], commands = [], details, aggregate }) {
    setText(this.#title, title);
    setText(this.#text, text);
    setText(this.#instances, instances.length > 0 ? `Reported by ${instances.join(', ')}` : '');
    setText(this.#trace, details);
    this.#details.hidden = !details;
    this.#link.hidden = !aggregate;
    if (aggregate) this.#link.href = linkTo(aggregate);
    this.#drawCommands(commands);
  }

  // Unchanged boxes keep the reader's selection.
  #drawCommands(commands) {
    const text = JSON.stringify(commands);
    if (text === this.#drawnCommands) return;

    this.#drawnCommands = text;
    this.#commands.replaceChildren(...boxesOf(commands));
  }
}
