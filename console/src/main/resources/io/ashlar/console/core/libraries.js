// The node serves these from their WebJars. lit-html inserts every interpolated value as text, never as markup.

export { keyed } from "/console/lib/lit-html/directives/keyed.js";
export { repeat } from "/console/lib/lit-html/directives/repeat.js";
export { html, nothing, render } from "/console/lib/lit-html/lit-html.js";
export { default as uPlot } from "/console/lib/uplot/dist/uPlot.esm.js";
