// The operator's console: keeps an open page current, and draws its charts with uPlot. The server renders everything else.

const board = import(document.querySelector('script[src^="/js/board.js"]').src);

// Milliseconds between two requests. With up to 1.2 s for the answer about a frozen node, the page is right within 2 s.
const ringEvery = 700;
// The charts get a new point every 10 s.
const historyEvery = 10000;
// Milliseconds until a request is given up, and until the page says that its data is old.
const deadline = 4000;
// A request to a frozen board must not delay the next one. A client can have four pages in progress on a node.
const maxRunning = 3;

const language = document.documentElement.lang;
const locale = navigator.languages.find(own => own === language || own.startsWith(`${language}-`)) ?? language;
const clock = new Intl.DateTimeFormat(locale, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const exact = new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23' });

// Unlike readers, operators need the seconds.
function exactTimes(root) {
  for (const time of root.querySelectorAll('time')) {
    time.textContent = (time.className === 'clock' ? clock : exact).format(new Date(time.dateTime));
  }
}

// --- Updates ---------------------------------------------------------------------------------------------------------------

// Changes only what differs, so the focus, selected text and open details stay.
function update(old, fresh) {
  if (old.nodeName !== fresh.nodeName) return old.replaceWith(fresh);
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }
  if (old.matches('.plot, #ops-old')) return;
  for (const name of old.getAttributeNames()) if (name !== 'open' && !fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  const [olds, news] = [[...old.childNodes], [...fresh.childNodes]];
  news.forEach((child, i) => (olds[i] ? update(olds[i], child) : old.append(child)));
  olds.slice(news.length).forEach(child => child.remove());
}

// Returns a function that loads the parts of a handler. An answer that arrives after a newer one is ignored.
function loader(handler, loaded) {
  const address = new URL(location.href);
  address.searchParams.set('handler', handler);
  let asked = 0, shown = 0, running = 0;
  return async () => {
    if (document.hidden || running >= maxRunning) return;
    const number = ++asked;
    running++;
    const { request } = await board;
    const answer = await request(address, { redirect: 'manual', attempts: 1, deadline }).catch(() => null);
    // The session or the right has ended. The page itself then leads to the sign-in, or says why not. No further request is sent.
    if (answer?.type === 'opaqueredirect' || [401, 403].includes(answer?.status)) {
      running = Infinity;
      return location.replace(location.pathname + location.search);
    }
    const text = answer?.ok ? await answer.text() : null;
    running--;
    if (text === null || number < shown) return;
    shown = number;
    const parts = new DOMParser().parseFromString(text, 'text/html').body;
    exactTimes(parts);
    for (const part of [...parts.children]) {
      const old = document.getElementById(part.id);
      if (old) update(old, part);
    }
    loaded();
  };
}

function keepCurrent() {
  const links = () => [...document.querySelectorAll('#drawing :is(.link, .node)')].map(part => part.classList + part.dataset.link).join();
  let answered = performance.now(), drawn = links();
  const loadHistory = loader('history', drawCharts);
  const loadRing = loader('ring', () => {
    answered = performance.now();
    // The audit log says why the ring has changed.
    if (drawn !== links()) loadHistory();
    drawn = links();
  });
  setInterval(() => {
    if (document.hidden) return;
    document.getElementById('ops-old').hidden = performance.now() - answered < deadline;
    loadRing();
  }, ringEvery);
  setInterval(loadHistory, historyEvery);
  document.addEventListener('visibilitychange', () => {
    answered = performance.now();
    loadRing();
    loadHistory();
  });
}

// --- Charts ----------------------------------------------------------------------------------------------------------------

const plots = new Map();

// The same rules as Figure.Format on the server.
const format = value => value?.toLocaleString(language, { maximumFractionDigits: value < 10 ? 2 : value < 100 ? 1 : 0 }) ?? '–';
const colorOf = (element, name) => getComputedStyle(element).getPropertyValue(name);
const linesOf = chart => [...chart.querySelectorAll('[data-points]')];
const pointsOf = line => line.dataset.points.split(',').map(point => (point === '' ? null : Number(point)));
const sizeOf = box => ({ width: box.clientWidth, height: box.clientHeight });

// While the pointer is over a chart, all charts show the values and the time at that place.
function showValues(chart, plot) {
  const at = plot.cursor.idx;
  chart.querySelectorAll('b').forEach((shown, i) => {
    shown.dataset.now ??= shown.textContent;
    if (at == null) shown.textContent = shown.dataset.now;
    else shown.textContent = i === 0 ? clock.format(plot.data[0][at] * 1000) : format(plot.data[i]?.[at]);
  });
}

// A value between two gaps has no line, so it gets a point.
const singleValues = (plot, line) =>
  plot.data[line].flatMap((value, i, all) => (value !== null && all[i - 1] == null && all[i + 1] == null ? [i] : []));

function createPlot(chart, box, data) {
  const axis = { stroke: () => colorOf(box, '--soft'), font: '11px system-ui, sans-serif', ticks: { show: false }, gap: 3 };
  const lines = linesOf(chart).map(line => {
    const color = () => colorOf(line, '--color');
    return { stroke: color, width: 1.5, points: { show: false, size: 4, fill: color, filter: singleValues } };
  });
  // Lag is measured to about a second, so smaller changes must look small.
  const top = chart.id === 'chart-lag' ? 4 : 1;
  const options = {
    ...sizeOf(box),
    padding: [6, 12, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { size: 6 }, sync: { key: 'console' } },
    scales: { y: { range: (_, min, max) => [0, Math.max((max ?? 0) * 1.1, top)] } },
    axes: [
      { ...axis, size: 20, space: 60, grid: { show: false }, values: (_, times) => times.map(time => clock.format(time * 1000)) },
      { ...axis, size: 42, space: 22, grid: { stroke: () => colorOf(box, '--line'), width: 1 }, values: (_, values) => values.map(format) },
    ],
    series: [{}, ...lines],
    hooks: { setCursor: [plot => showValues(chart, plot)] },
  };
  return new uPlot(options, data, box);
}

function drawCharts() {
  const { from, step } = document.getElementById('charts').dataset;
  const all = linesOf(document).map(pointsOf);
  const steps = all[0]?.length ?? 0;
  // The charts of a new ring begin with its first value, but show at least a twelfth of the period.
  const first = Math.min(Math.floor((steps * 11) / 12), ...all.map(line => line.findIndex(value => value !== null)).filter(i => i >= 0));
  const times = Array.from({ length: steps }, (_, i) => Number(from) + i * Number(step));
  for (const chart of document.querySelectorAll('.chart')) {
    const box = chart.querySelector('.plot');
    const data = [times, ...linesOf(chart).map(pointsOf)].map(line => line.slice(first));
    if (plots.get(box)?.series.length === data.length) plots.get(box).setData(data);
    else {
      plots.get(box)?.destroy();
      plots.set(box, createPlot(chart, box, data));
    }
  }
}

exactTimes(document);
if (document.getElementById('console')) {
  keepCurrent();
  drawCharts();
  addEventListener('resize', () => plots.forEach((plot, box) => plot.setSize(sizeOf(box))));
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => plots.forEach(plot => plot.redraw(false)));
}
