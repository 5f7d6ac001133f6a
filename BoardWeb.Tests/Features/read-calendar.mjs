// Prints the events of a calendar file as ical.js reads them. Arguments: the folder with node_modules, and the file's text.
const [tools, text] = process.argv.slice(2);
const { default: ICAL } = await import(`${tools}/node_modules/ical.js/dist/ical.js`);
const inBerlin = time => (time.isDate ? `${time}` : time.toJSDate().toLocaleString('sv', { timeZone: 'Europe/Berlin' }));

const events = ICAL.Component.fromString(text).getAllSubcomponents('vevent').map(part => {
  const { uid, summary, location, startDate, endDate, duration } = new ICAL.Event(part);
  const time = `${inBerlin(startDate)} to ${inBerlin(endDate)}, ${duration.toSeconds() / 3600} h`;
  return { uid, summary, location, time, status: part.getFirstPropertyValue('status') };
});
process.stdout.write(JSON.stringify(events));
