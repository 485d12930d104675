// The whole console is a function of its state. After a change of state, call update(): lit-html then touches only the
// parts of the DOM that differ, so focus, selection and typed input stay.

import { render } from "./libraries.js";

/** @type {() => void} */
let draw = () => {};
let isScheduled = false;

/**
 * @param {HTMLElement} root
 * @param {() => unknown} view
 */
export function mount(root, view) {
  draw = () => render(view(), root);
  update();
}

/** Renders once, after the code that runs now. */
export function update() {
  if (!isScheduled) {
    isScheduled = true;
    queueMicrotask(() => {
      isScheduled = false;
      draw();
    });
  }
}
