// Light or dark: as the system says, unless the user has chosen the other one.

import { update } from "./rendering.js";

const KEY = "ashlar.theme";
const systemIsDark = matchMedia("(prefers-color-scheme: dark)");

function systemTheme() {
  return systemIsDark.matches ? "dark" : "light";
}

export function theme() {
  return localStorage.getItem(KEY) ?? systemTheme();
}

export function otherTheme() {
  return theme() === "dark" ? "light" : "dark";
}

export function toggleTheme() {
  if (otherTheme() === systemTheme()) {
    localStorage.removeItem(KEY);
  } else {
    localStorage.setItem(KEY, otherTheme());
  }
  apply();
}

function apply() {
  document.documentElement.style.colorScheme = theme();
  update();
}

systemIsDark.addEventListener("change", apply);
apply();
