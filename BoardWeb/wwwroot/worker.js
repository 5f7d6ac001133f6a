// The service worker of the installed app. It shows push notifications, and explains when there is no connection. Topics and personal
// pages always come from the server and are never stored.

const store = 'offline-1';
const address = '/offline';

async function prepare() {
  const page = await fetch(address, { cache: 'reload', credentials: 'omit' });
  if (!page.ok) throw new Error(`${page.status}`);
  const text = await page.clone().text();
  const files = await caches.open(store);
  await files.put(address, page);
  await files.addAll([...text.matchAll(/href="(\/[^"]+\?v=[^"]+)"/g)].map(link => link[1]));
}

async function open(event) {
  try {
    return (await event.preloadResponse) ?? (await fetch(event.request));
  } catch {
    return (await caches.match(address)) ?? Response.error();
  }
}

addEventListener('install', event => event.waitUntil(prepare().then(() => self.skipWaiting())));
addEventListener('activate', event => event.waitUntil(self.registration.navigationPreload?.enable()));
addEventListener('fetch', event => {
  const { request } = event;
  if (request.method !== 'GET') return;
  if (request.mode === 'navigate') event.respondWith(open(event));
  // The style and the icon of the offline page have a version in their address, so a stored copy is never old.
  else if (new URL(request.url).searchParams.has('v')) event.respondWith(caches.match(request).then(file => file ?? fetch(request)));
});
addEventListener('push', event => {
  const { title, body, url, tag } = event.data.json();
  event.waitUntil(self.registration.showNotification(title, { body, tag, data: url, icon: '/icon-192.png' }));
});
addEventListener('notificationclick', event => {
  event.notification.close();
  event.waitUntil(clients.openWindow(event.notification.data));
});
