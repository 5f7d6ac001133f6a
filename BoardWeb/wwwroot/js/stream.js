// Keeps a stream of server-sent events open.

// A browser has six HTTP/1.1 connections for all tabs of a site. So without HTTP/2 the events come through a WebSocket, which does not
// count among them. Behind a proxy that passes neither, only visible tabs keep their streams.
const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
const isMultiplexed = /^h[23]/.test(navigation?.nextHopProtocol ?? '');

// Milliseconds. The server is silent for 15 s at most. If its machine or the network fails, the browser sees no error.
const maxSilence = 20000;
const firstWait = 500;
const maxWait = 4000;

/** @typedef {{ close(): void }} Stream */

/**
 * Opens a WebSocket that raises the same events as an EventSource. Each message is the text of one event.
 * @param {string} address
 */
function openSocket(address) {
  const socket = new WebSocket(location.origin.replace('http', 'ws') + address);
  socket.addEventListener('message', message => {
    const lines = String(message.data).split('\n');
    /** @param {string} name */
    const field = name => lines.flatMap(line => (line.startsWith(`${name}: `) ? line.slice(name.length + 2) : [])).join('\n');
    if (field('event')) socket.dispatchEvent(new MessageEvent(field('event'), { data: field('data'), lastEventId: field('id') }));
  });
  return socket;
}

/**
 * Connects again after every failure, because another node may be available.
 * @param {() => string} address The path, with the position at which the stream continues.
 * @param {Record<string, (event: MessageEvent<string>, stream: Stream) => void>} handlers By the type of the event.
 * @param {(isOpen: boolean) => void} connected
 * @param {() => void} [reconnect] Called if the whole board may be out of reach.
 * @returns {Stream}
 */
export function keepOpen(address, handlers, connected, reconnect) {
  const life = new AbortController();
  /** @type {WebSocket | EventSource | undefined} */
  let source;
  let timer = 0;
  let failures = 0;
  let socketsWork = false;
  // How often an EventSource has opened after a WebSocket had failed. The first time, an outage may just have ended.
  let fallbacks = 0;
  const stream = {
    close() {
      life.abort();
      disconnect();
    },
  };

  function disconnect() {
    const old = source;
    source = undefined;
    clearTimeout(timer);
    old?.close();
  }

  function retry() {
    const mayBeRefused = source instanceof WebSocket && !socketsWork;
    disconnect();
    connected(false);
    if (failures === 2) reconnect?.();
    // A node that fails is replaced within seconds. After that, many open pages must not flood the board.
    const wait = Math.min(firstWait * 2 ** Math.max(0, failures - 1), failures++ < 10 ? maxWait : maxSilence);
    timer = setTimeout(() => connect(mayBeRefused), wait * (1 + Math.random()));
  }

  function expectEvent() {
    clearTimeout(timer);
    timer = setTimeout(() => {
      reconnect?.();
      retry();
    }, maxSilence * (1 + Math.random() / 4));
  }

  function connect(isFallback = false) {
    disconnect();
    if (isFallback && document.hidden) return;
    const current = isMultiplexed || isFallback ? new EventSource(address()) : openSocket(address());
    /** @type {(name: string, handle: (event: Event) => void) => void} */
    const on = (name, handle) => current.addEventListener(name, event => source === current && handle(event));
    source = current;
    expectEvent();
    // An EventSource connects again by itself after a lost connection, but not after an error such as 503.
    on('error', () => (isMultiplexed && current.readyState === EventSource.CONNECTING ? connected(false) : retry()));
    on('close', retry);
    on('open', () => {
      socketsWork ||= current instanceof WebSocket;
      if (isFallback && ++fallbacks === 1) connect();
      else connected(true);
    });
    for (const [name, handle] of Object.entries(handlers)) {
      on(name, event => {
        failures = 0;
        expectEvent();
        handle(/** @type {MessageEvent<string>} */ (event), stream);
      });
    }
  }

  function followVisibility() {
    if (!document.hidden && !source) connect(fallbacks > 1 && !socketsWork);
    else if (document.hidden && !isMultiplexed && source instanceof EventSource) retry();
  }

  const { signal } = life;
  document.addEventListener('visibilitychange', followVisibility, { signal });
  window.addEventListener('pageshow', event => event.persisted && followVisibility(), { signal });
  addEventListener('online', followVisibility, { signal });
  addEventListener('pagehide', disconnect, { signal });
  connect();
  return stream;
}
