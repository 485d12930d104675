// Charts over time: of IOPS, throughput and latency, and of capacity.

/** @import { Rates } from "../core/activity.js" */
import { bytes, bytesPerSecond, millis, number, SECONDS, time, timeWithoutZone } from "../core/format.js";
import { html, uPlot } from "../core/libraries.js";
import { theme } from "../core/theme.js";

const HEIGHT_PIXELS = 170;
const SPAN_SECONDS_MIN = 60;
const GRID = { stroke: "#8884", width: 1 };
const FONT = "11px system-ui, sans-serif";
const BLUE = "#3b82f6";
const ORANGE = "#e8830c";
const GREY = "#8b95a5";
const POWERS_OF_TWO = Array.from({ length: 60 }, (_, power) => 2 ** power);

/**
 * @typedef {object} Sample with only its time for a gap
 * @property {number} seconds
 * @property {string} [note] for the legend
 * @property {Rates} [reads]
 * @property {Rates} [writes]
 * @property {number} [usedBytes]
 * @property {number} [capacityBytes]
 * @property {number} [forecastBytes]
 */

/**
 * @typedef {object} Line
 * @property {string} label
 * @property {string} colour as #rrggbb
 * @property {(sample: Sample) => number | null | undefined} value
 * @property {boolean} [isFilled]
 * @property {boolean} [isDashed]
 */

/**
 * @typedef {object} Metric
 * @property {string} title
 * @property {Line[]} lines
 * @property {(value: number | null | undefined) => string} format
 * @property {number} scaleMin the top of the chart while all values are smaller
 * @property {number[]} [steps] between the ticks of its axis
 */

/**
 * @param {keyof Rates} key
 * @returns {Line[]}
 */
function readsAndWrites(key) {
  return [
    { label: "Reads", colour: BLUE, isFilled: true, value: ({ reads }) => reads?.[key] },
    { label: "Writes", colour: ORANGE, isFilled: true, value: ({ writes }) => writes?.[key] },
  ];
}

/** @type {Metric[]} */
const IO_METRICS = [
  { title: "IOPS", lines: readsAndWrites("iops"), format: number, scaleMin: 10 },
  {
    title: "Throughput",
    lines: readsAndWrites("bytesPerSecond"),
    format: bytesPerSecond,
    scaleMin: 2 ** 20,
    steps: POWERS_OF_TWO,
  },
  { title: "Mean latency", lines: readsAndWrites("latencyMillis"), format: millis, scaleMin: 1 },
];

/** @type {Metric} */
const CAPACITY = {
  title: "Raw bytes",
  lines: [
    { label: "Used", colour: BLUE, isFilled: true, value: (sample) => sample.usedBytes },
    { label: "Capacity", colour: GREY, value: (sample) => sample.capacityBytes },
    { label: "Forecast", colour: ORANGE, isDashed: true, value: (sample) => sample.forecastBytes },
  ],
  format: bytes,
  scaleMin: 2 ** 30,
  steps: POWERS_OF_TWO,
};

/** @param {Sample[]} samples */
export function activityCharts(samples) {
  return html`<div class="charts">${IO_METRICS.map((metric) => figure(metric, samples))}</div>`;
}

/** @param {Sample[]} samples */
export function capacityChart(samples) {
  return html`<div class="charts">${figure(CAPACITY, samples)}</div>`;
}

/**
 * @param {Metric} metric
 * @param {Sample[]} samples
 */
function figure(metric, samples) {
  return html`<figure>
    <figcaption>${metric.title}</figcaption>
    <time-chart .metric=${metric} .theme=${theme()} .samples=${samples}></time-chart>
  </figure>`;
}

/** One metric. Its legend shows the sample under the pointer, or else the newest that was measured. */
class TimeChart extends HTMLElement {
  metric = IO_METRICS[0];
  /** @type {Sample[]} */
  #samples = [];
  /** @type {InstanceType<typeof uPlot> | undefined} */
  #plot;
  #resizing = new ResizeObserver(() => this.#plot?.setSize(this.#size()));

  /** @param {Sample[]} samples */
  set samples(samples) {
    if (samples !== this.#samples) {
      this.#samples = samples;
      this.#plot?.setData(this.#data());
    }
  }

  /** @param {string} _theme the axes take their colour from the style sheet when they are drawn */
  set theme(_theme) {
    this.#plot?.redraw(false);
  }

  connectedCallback() {
    this.#plot = new uPlot(this.#options(), this.#data(), this);
    this.#resizing.observe(this);
  }

  disconnectedCallback() {
    this.#resizing.disconnect();
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  #size() {
    return { width: this.clientWidth, height: HEIGHT_PIXELS };
  }

  /** @returns {[number[], ...(number | null)[][]]} */
  #data() {
    return [
      this.#samples.map((sample) => sample.seconds),
      ...this.metric.lines.map((line) => this.#samples.map((sample) => line.value(sample) ?? null)),
    ];
  }

  /** @returns {ConstructorParameters<typeof uPlot>[0]} */
  #options() {
    const { format, scaleMin, steps, lines } = this.metric;
    const axis = { stroke: () => getComputedStyle(this).color, font: FONT, grid: GRID, ticks: { show: false } };
    return {
      ...this.#size(),
      padding: [10, 28, 0, 0],
      cursor: { y: false, drag: { x: false, y: false } },
      scales: {
        x: { range: () => this.#timeRange() },
        y: { range: (_plot, _min, max) => [0, Math.max(scaleMin, (max ?? 0) * 1.15)] },
      },
      axes: [
        {
          ...axis,
          size: 24,
          space: 70,
          values: (_plot, ticks, _axis, _space, step) => ticks.map((tick) => tickText(tick, step)),
        },
        { ...axis, size: 68, ...(steps && { incrs: steps }), values: (_plot, ticks) => ticks.map(format) },
      ],
      series: [
        {
          class: "chart-time",
          value: (_plot, _value, _series, index) => {
            const sample = this.#shown(index);
            return time(sample && sample.seconds * 1000) + (sample?.note ? `, ${sample.note}` : "");
          },
        },
        ...lines.map((line) => this.#series(line)),
      ],
    };
  }

  /** @param {number | null} index under the pointer */
  #shown(index) {
    return index == null
      ? this.#samples.findLast(({ reads, usedBytes }) => reads || usedBytes !== undefined)
      : this.#samples.at(index);
  }

  /** @returns {[number, number]} */
  #timeRange() {
    const end = this.#samples.at(-1)?.seconds ?? Date.now() / 1000;
    return [Math.min(this.#samples[0]?.seconds ?? end, end - SPAN_SECONDS_MIN), end];
  }

  /**
   * @param {Line} line
   * @returns {InstanceType<typeof uPlot>["series"][number]}
   */
  #series({ label, colour, value, isFilled, isDashed }) {
    return {
      label,
      stroke: colour,
      width: 1.5,
      ...(isFilled && { fill: `${colour}1a` }),
      ...(isDashed && { dash: [6, 4] }),
      points: { show: false, size: 4, fill: colour, filter: (plot, series) => betweenGaps(plot.data[series]) },
      value: (_plot, _value, _series, index) => {
        const sample = this.#shown(index);
        return this.metric.format(sample && value(sample));
      },
    };
  }
}

/**
 * The indexes of the values that no line would show.
 *
 * @param {ArrayLike<number | null | undefined>} values
 */
function betweenGaps(values) {
  return Array.from(values, (_, index) => index).filter(
    (index) => values[index] != null && values[index - 1] == null && values[index + 1] == null,
  );
}

/**
 * @param {number} seconds
 * @param {number} step between two ticks
 */
function tickText(seconds, step) {
  const [date, clock] = timeWithoutZone(seconds * 1000).split(" ");
  if (step < SECONDS.min) {
    return clock;
  }
  if (step < SECONDS.d && clock !== "00:00:00") {
    return clock.slice(0, 5);
  }
  return step < 28 * SECONDS.d ? date.slice(5) : date.slice(0, 7);
}

customElements.define("time-chart", TimeChart);
