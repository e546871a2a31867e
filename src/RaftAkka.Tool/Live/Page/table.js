import { create, setText, whole } from './text.js';

/** A table whose cells change in place, so that a reader's position and selection remain. */
export class Table {
  #body = create('tbody');
  #columns;

  /**
   * @param {HTMLElement} section the section, which already has its heading
   * @param columns for each a title, a function that returns a row's value, and perhaps { isNumber, note, level }
   */
  constructor(section, columns) {
    this.#columns = columns.map(([title, valueOf, options]) => ({ title, valueOf, ...options }));
    const titles = this.#columns.map(({ title, isNumber }) => create('th', { scope: 'col', className: isNumber ? 'number' : '' }, title));
    const table = create('table', {}, create('thead', {}, create('tr', {}, ...titles)), this.#body);
    const ariaLabel = `Table: ${section.firstElementChild.textContent}`;
    section.append(create('div', { className: 'scroll', role: 'region', tabIndex: 0, ariaLabel }, table));
  }

  draw(items, classOf = () => '') {
    while (this.#body.rows.length > items.length) this.#body.deleteRow(-1);
    items.forEach((item, at) => {
      const row = this.#body.rows[at] ?? this.#add();
      row.className = classOf(item);
      this.#columns.forEach(({ valueOf, isNumber, note, level }, column) => {
        const [cell, value] = [row.cells[column], valueOf(item)];
        cell.className = isNumber ? 'number' : level?.(item) ?? '';
        setText(cell.firstChild, typeof value === 'number' ? whole.format(value) : value || '–');
        if (note) setText(cell.lastChild, note(item));
      });
    });
  }

  #add() {
    const row = this.#body.insertRow();
    this.#columns.forEach(({ title, note }, column) => {
      const cell = row.appendChild(column === 0 ? create('th', { scope: 'row' }) : create('td'));
      cell.dataset.title = title;
      cell.append(create('span'), ...note ? [create('small')] : []);
    });
    return row;
  }
}
