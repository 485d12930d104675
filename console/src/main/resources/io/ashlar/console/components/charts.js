// Live charts of IOPS, throughput and latency.

/** @import { History, Rates, Sample } from "../core/activity.js" */
import { bytesPerSecond, millis, number, time } from "../core/format.js";
import { html, uPlot } from "../core/libraries.js";
import { theme } from "../core/theme.js";

const HEIGHT_PIXELS = 170;
const SPAN_SECONDS_MIN = 60;
const GRID = { stroke: "#8884", width: 1 };
const FONT = "11px system-ui, sans-serif";

/**
 * @typedef {object} Metric
 * @property {string} title
 * @property {keyof Rates} key
 * @property {(value: number | null | undefined) => string} format
 * @property {number} scaleMin the top of the chart while there is no I/O
 * @property {number[]} [steps] between the ticks of its axis
 */

/** @type {Metric[]} */
const METRICS = [
  { title: "IOPS", key: "iops", format: number, scaleMin: 10 },
  {
    title: "Throughput",
    key: "bytesPerSecond",
    format: bytesPerSecond,
    scaleMin: 2 ** 20,
    steps: Array.from({ length: 40 }, (_, power) => 2 ** power),
  },
  { title: "Mean latency", key: "latencyMillis", format: millis, scaleMin: 1 },
];

/** @param {History} history */
export function activityCharts(history) {
  return html`<div class="charts">
    ${METRICS.map(
      (metric) => html`<figure>
        <figcaption>${metric.title}</figcaption>
        <activity-chart .metric=${metric} .theme=${theme()} .samples=${history.samples}></activity-chart>
      </figure>`,
    )}
  </div>`;
}

/** One metric of reads and writes. Its legend shows the values under the pointer, or else the newest. */
class ActivityChart extends HTMLElement {
  metric = METRICS[0];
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

  /** @returns {[number[], (number | null)[], (number | null)[]]} */
  #data() {
    const { key } = this.metric;
    return [
      this.#samples.map((sample) => sample.seconds),
      this.#samples.map((sample) => sample.reads?.[key] ?? null),
      this.#samples.map((sample) => sample.writes?.[key] ?? null),
    ];
  }

  /** @returns {ConstructorParameters<typeof uPlot>[0]} */
  #options() {
    const { format, scaleMin, steps } = this.metric;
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
        { ...axis, size: 24, space: 80, values: (_plot, ticks) => ticks.map((tick) => time(tick * 1000).slice(11)) },
        { ...axis, size: 68, ...(steps && { incrs: steps }), values: (_plot, ticks) => ticks.map(format) },
      ],
      series: [{ class: "chart-time" }, this.#series("Reads", "#3b82f6"), this.#series("Writes", "#e8830c")],
    };
  }

  /** @returns {[number, number]} */
  #timeRange() {
    const end = this.#samples.at(-1)?.seconds ?? Date.now() / 1000;
    return [Math.min(this.#samples[0]?.seconds ?? end, end - SPAN_SECONDS_MIN), end];
  }

  /**
   * @param {string} label
   * @param {string} colour as #rrggbb
   * @returns {InstanceType<typeof uPlot>["series"][number]}
   */
  #series(label, colour) {
    return {
      label,
      stroke: colour,
      fill: `${colour}1a`,
      width: 2,
      points: { size: 4, fill: colour },
      value: (plot, value, series, index) =>
        this.metric.format(index == null ? plot.data[series][plot.data[series].length - 1] : value),
    };
  }
}

customElements.define("activity-chart", ActivityChart);
