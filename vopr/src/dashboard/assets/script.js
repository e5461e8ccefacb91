// What a page can do beyond being read: it changes while a campaign runs, filters its tables, and copies commands.
"use strict";

// Rows that do not contain what is typed are hidden, and sections without rows.
function applyFilter() {
  const filter = document.getElementById("filter");
  if (!filter) return;
  const wanted = filter.value.trim().toLowerCase();
  const has = (element) => element?.textContent.toLowerCase().includes(wanted);
  let found = 0;
  for (const section of document.querySelectorAll("[data-filtered]")) {
    const [before, isNamed] = [found, has(section.querySelector("h2"))];
    for (const row of section.querySelectorAll("tbody tr")) {
      row.hidden = !isNamed && !has(row);
      found += row.hidden ? 0 : 1;
    }
    section.hidden = wanted !== "" && found === before;
  }
  const output = filter.closest(".filter").querySelector("output");
  output.value = !wanted ? "" : found ? `${found} found` : "Nothing matches.";
}
document.addEventListener("input", applyFilter, true);

// Adds what only works with a script.
function equip(page) {
  for (const filter of page.querySelectorAll(".filter")) filter.hidden = false;
  for (const command of navigator.clipboard ? page.querySelectorAll(".command") : []) {
    command.append(Object.assign(document.createElement("button"), { type: "button", textContent: "Copy" }));
  }
}
equip(document);

document.addEventListener("click", async ({ target }) => {
  if (!target.matches(".command button")) return;
  const copied = navigator.clipboard.writeText(target.parentNode.querySelector("code").textContent);
  target.textContent = await copied.then(() => "Copied", () => "Not allowed");
  setTimeout(() => { target.textContent = "Copy"; }, 1500);
});

// Makes a node like a fresh one, but keeps its elements: they have the focus, what is typed, and what is open.
function patch(node, fresh) {
  if (node.nodeType !== Node.ELEMENT_NODE) {
    if (node.data !== fresh.data) node.data = fresh.data;
    return;
  }
  if (node.isEqualNode(fresh)) return;
  for (const name of new Set([...node.getAttributeNames(), ...fresh.getAttributeNames()])) {
    const value = fresh.getAttribute(name);
    if (name === "open" || name === "hidden" || value === node.getAttribute(name)) continue;
    if (value === null) node.removeAttribute(name); else node.setAttribute(name, value);
  }
  const key = (it) => [it.nodeName, it.id, it.dataset?.key, it.getAttribute?.("aria-label"), it.classList?.[0]].join();
  const spare = Map.groupBy(node.childNodes, key);
  const pairs = [...fresh.childNodes].map((child) => [spare.get(key(child))?.shift(), child]);
  for (const unused of [...spare.values()].flat()) unused.remove();
  let next = node.firstChild;
  for (const [old, child] of pairs) {
    if (old) patch(old, child);
    if (old && old === next) next = next.nextSibling; else node.insertBefore(old ?? child, next);
  }
}

const live = document.getElementById("live");
if (live) {
  const connection = document.getElementById("connection");
  const say = (isConnected) => {
    Object.assign(connection, { textContent: "live", hidden: !isConnected });
    document.getElementById("offline").hidden = isConnected;
  };
  let [events, isBusy, isOutdated] = [null, false, false];
  async function update() {
    isOutdated = true;
    if (isBusy) return;
    isBusy = true;
    while (isOutdated) {
      isOutdated = false;
      const began = performance.now();
      const text = await fetch(location.href).then((answer) => answer.text(), () => "");
      const fresh = new DOMParser().parseFromString(text, "text/html").getElementById("live");
      say(fresh !== null);
      if (fresh) {
        const focused = document.activeElement;
        equip(fresh);
        patch(live, fresh);
        applyFilter();
        if (focused !== document.activeElement) focused.focus({ preventScroll: true });
      }
      // A large page must leave the processor to the campaign.
      await new Promise((done) => setTimeout(done, 4 * (performance.now() - began)));
    }
    isBusy = false;
  }
  // A browser has only six connections to a server, so a hidden tab gives its own back.
  function listen() {
    events?.close();
    if (document.hidden) return;
    events = Object.assign(new EventSource("/events"), { onmessage: update, onerror: () => say(false) });
  }
  document.addEventListener("visibilitychange", listen);
  listen();
}
