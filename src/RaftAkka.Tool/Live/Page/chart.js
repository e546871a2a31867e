const SVG = 'http://www.w3.org/2000/svg';
const MINUTE = 60_000;
const SPANS = [MINUTE / 2, MINUTE, 2 * MINUTE, 5 * MINUTE, 10 * MINUTE];
const GAP = 5_000; // Without a point for longer than this, nobody has observed the cluster.

/** A line over the last ten minutes, or less while it is new, with the current value as text. */
export class Chart {
  #figure;
  #value = document.createElement('strong');
  #max = document.createElement('span');
  #start = document.createElement('span');
  #line = document.createElementNS(SVG, 'path');
  #format;

  /**
   * @param {HTMLElement} figure the figure, which already has its caption
   * @param {Intl.NumberFormat} format the format of the values
   */
  constructor(figure, format) {
    this.#figure = figure;
    this.#format = format;

    const svg = document.createElementNS(SVG, 'svg');
    svg.setAttribute('viewBox', '0 0 100 100');
    svg.setAttribute('preserveAspectRatio', 'none');
    svg.setAttribute('aria-hidden', 'true');
    svg.append(this.#line);

    const axis = document.createElement('p');
    axis.className = 'axis';
    axis.setAttribute('aria-hidden', 'true');
    axis.append(this.#start, text('now'));

    this.#max.className = 'max';
    this.#max.setAttribute('aria-hidden', 'true');
    figure.append(this.#value, this.#max, svg, axis);
  }

  /** @param {{at: number, value: number | null}[]} points the points, from old to new */
  draw(points) {
    const now = points.at(-1)?.at ?? 0;
    const span = SPANS.find(one => one >= now - (points[0]?.at ?? now)) ?? SPANS.at(-1);
    this.#start.textContent = span < MINUTE ? `${span / 1000} s ago` : `${span / MINUTE} min ago`;
    const max = niceMaximum(Math.max(0, ...points.map(point => point.value ?? 0)));

    let path = '';
    let before = -Infinity;
    for (const { at, value } of points) {
      if (value === null) continue;

      const x = 100 - (now - at) / span * 100;
      const y = 100 - value / max * 100;
      path += `${at - before > GAP ? 'M' : 'L'}${x.toFixed(2)} ${y.toFixed(2)}`;
      before = at;
    }

    this.#line.setAttribute('d', path);
    this.#max.textContent = path ? this.#format.format(max) : '';
    this.#value.textContent = this.#format.format(points.at(-1)?.value ?? NaN).replace('NaN', '–');
  }
}

/** Drops the points that are too old for the lines. */
export const recent = points => points.filter(point => point.at > points.at(-1).at - SPANS.at(-1));

const text = content => {
  const span = document.createElement('span');
  span.textContent = content;
  return span;
};

// The next of 1, 2, 5, 10, 20, 50 …, so that the scale changes seldom.
const niceMaximum = value => {
  if (value <= 0) return 1;

  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].find(step => step * power >= value) * power;
};
