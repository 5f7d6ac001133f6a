// Live updates of lists of topics.

// The address in the page contains the version. With another address, the browser would run the script a second time.
const { counted, localTimes, replace, openStream, onReload, refreshList, request } =
  await import(document.querySelector('script[src^="/js/board.js"]').src);

// Rows change where they are. They move to the top only when the reader asks for it, so that nobody clicks on the wrong topic.
function startLiveList(section) {
  const list = section.querySelector('ul');
  const arrived = document.getElementById('arrived');
  const button = arrived.querySelector('button');
  const moving = new Map();
  const maxRows = 100;
  // Milliseconds.
  const lateReport = 2000;
  const streamed = new Set();
  const unread = followUnread(() => new Set([...list.children, ...moving.values()]));
  let opened;

  button.addEventListener('click', () => {
    const pinned = [...list.children].filter(row => row.dataset.pinned).at(-1);
    for (const row of [...moving.values()].sort((a, b) => (a.dataset.latest < b.dataset.latest ? -1 : 1))) {
      if (pinned) pinned.after(row);
      else list.prepend(row);
    }
    while (list.children.length > maxRows) list.lastElementChild.remove();
    moving.clear();
    arrived.hidden = true;
    scrollTo({ top: 0 });
  });

  function update(html) {
    const row = new DOMParser().parseFromString(html, 'text/html').querySelector('li.topic');
    if (!row) return;
    localTimes(row);
    row.classList.add('fresh');
    streamed.add(row.id);
    const there = document.getElementById(row.id);
    copyUnread(there ?? moving.get(row.id), row);
    if (there) {
      row.classList.toggle('has-unread', there.matches('.has-unread'));
      replace(there, row);
    }
    if (row.dataset.pinned && there) return;
    moving.set(row.id, row);
    offerMoving();
  }

  function offerMoving() {
    button.textContent = counted(arrived.dataset.counted, moving.size);
    arrived.hidden = !moving.size;
  }

  // After "Back", back.js has a new copy of the page. The rows that the stream has brought since can be newer.
  function catchUp(page) {
    const rows = () => [...list.children, ...moving.values()];
    const last = list.lastElementChild?.dataset.latest;
    showUnread(page, rows().filter(row => streamed.has(row.id)));
    for (const row of rows().filter(({ id }) => !streamed.has(id) && !page.getElementById(id))) {
      row.remove();
      moving.delete(row.id);
    }
    for (const row of page.querySelectorAll('#topics li.topic')) {
      if (streamed.has(row.id)) continue;
      localTimes(row);
      const there = document.getElementById(row.id);
      const isNewer = row.dataset.latest > (there?.dataset.latest ?? last);
      if (there) replace(there, row);
      else if (!isNewer && !row.dataset.pinned) list.append(row);
      if (moving.has(row.id) || !list.contains(row) || (isNewer && !row.dataset.pinned)) moving.set(row.id, row);
    }
    for (const old of document.querySelectorAll('#topics ~ :is(#read, .pages)')) old.remove();
    section.after(...page.querySelectorAll('#topics ~ :is(#read, .pages)'));
    const boxes = '.side > :is(.side-text, [data-box])';
    for (const old of document.querySelectorAll(boxes)) old.remove();
    for (const box of page.querySelectorAll(boxes)) localTimes(box);
    document.querySelector('.side')?.prepend(...page.querySelectorAll(boxes));
    offerMoving();
    // The last report of what was read can have been slower than this page.
    if (document.getElementById(opened)?.querySelector('.unread')) unread({ data: lateReport });
  }

  list.addEventListener('click', event => { opened = event.target.closest('li.topic')?.id; });
  section.addEventListener('back', event => catchUp(event.detail));
  section.addEventListener('left', () => {
    streamed.clear();
    delete section.dataset.connected;
  });

  function forgetMoving() {
    moving.clear();
    arrived.hidden = true;
  }

  // A stream of a list does not repeat what was missed. After a failover, all lists spread their requests over 5 s.
  let wasHidden = false;
  function connected(open) {
    if (open && 'connected' in section.dataset) refreshList(list, wasHidden ? 0 : 5000, forgetMoving);
    wasHidden = document.hidden;
    section.dataset.connected = open ? 'yes' : '';
  }

  openStream(() => section.dataset.live, {
    topic: event => update(event.data),
    unread,
    here: event => {
      const here = document.getElementById('board-here');
      if (!here) return;
      here.replaceChildren(...new DOMParser().parseFromString(event.data, 'text/html').body.childNodes);
      here.hidden = !here.querySelector('.people > *');
    },
    reload: (event, stream) => {
      // The stream may end, so "Back" must load the page (board.js).
      delete section.dataset.kept;
      onReload(list, forgetMoving)(event, stream);
    },
  }, connected);
}

// --- Unread posts ---------------------------------------------------------------------------------------------------------

// Adds, replaces or removes a part of an element, so that it is the same as in another version of the element.
function copyPart(selector, from, to) {
  if (!from || !to) return;
  const [fresh, old] = [from, to].map(each => each.querySelector(selector));
  if (fresh?.isEqualNode(old)) return;
  old?.remove();
  if (fresh) to.append(fresh);
}

// The weight of the title stays, because bold text can need another line.
function copyUnread(from, row) {
  if (!from) return;
  copyPart('.unread', from, row.querySelector('.sub'));
  row.querySelector('a.title').href = from.querySelector('a.title').getAttribute('href');
}

function showUnread(page, rows) {
  for (const row of rows) copyUnread(page.getElementById(row.id), row);
  for (const place of document.querySelectorAll('[data-unread]')) {
    copyPart('.number', page.querySelector(`[data-unread="${place.dataset.unread}"]`), place);
  }
  copyPart('.next', page, document.querySelector('.tabs'));
}

// Live rows are the same for all readers, so the reader's own numbers come from a new copy of the page. The server says how long to wait
// (UnreadPace.cs). Hidden pages load nothing. Returns the handler of the event.
function followUnread(rows) {
  let pause, isStale = false, isRunning = false;
  async function run() {
    if (isRunning) return;
    isRunning = true;
    while (isStale && !document.hidden) {
      isStale = false;
      await new Promise(resolve => setTimeout(resolve, pause * (0.5 + Math.random())));
      try {
        const answer = await request(location.href, { attempts: 1 });
        if (answer.status >= 429) throw new Error();
        if (answer.ok) showUnread(new DOMParser().parseFromString(await answer.text(), 'text/html'), rows());
      } catch {
        isStale = true;
        pause = Math.min(pause * 2, 300000);
      }
    }
    isRunning = false;
  }
  document.addEventListener('visibilitychange', run);
  return event => {
    [pause, isStale] = [Number(event.data), true];
    run();
  };
}

const topics = document.getElementById('topics');
if (topics?.dataset.live && 'EventSource' in window) startLiveList(topics);
