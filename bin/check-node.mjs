// An older Node would fail later, with a message that does not name the cause.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Sagong needs Node 26 or later; this is ${process.version}`);
  process.exit(1);
}
