// Follows the style that is chosen in Cockpit. This is no module, so that it runs before the first paint.

const prefersDark = matchMedia("(prefers-color-scheme: dark)");

function followStyle() {
  const style = localStorage.getItem("shell:style") ?? "auto";
  document.documentElement.classList.toggle("dark", style === "auto" ? prefersDark.matches : style === "dark");
}

addEventListener("storage", followStyle);
prefersDark.addEventListener("change", followStyle);
followStyle();
