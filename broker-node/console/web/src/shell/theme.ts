// Light or dark: as the system says, unless the user chose the other.
import { THEME_CHANGED } from "../ui/chart.tsx";

const CHOSEN = "thalweg.theme";
const darkSystem = matchMedia("(prefers-color-scheme: dark)");
const ofSystem = () => (darkSystem.matches ? "dark" : "light");

function apply() {
  document.documentElement.dataset.theme = localStorage.getItem(CHOSEN) ?? ofSystem();
  dispatchEvent(new Event(THEME_CHANGED));
}

export function followTheme() {
  darkSystem.addEventListener("change", apply);
  apply();
}

export function switchTheme() {
  const next = document.documentElement.dataset.theme === "dark" ? "light" : "dark";
  if (next === ofSystem()) localStorage.removeItem(CHOSEN);
  else localStorage.setItem(CHOSEN, next);
  apply();
}
