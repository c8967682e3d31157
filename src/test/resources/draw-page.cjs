// Runs the page at a URL without a browser, and prints the text of its first drawing. Fails if the page reports a problem.

const { JSDOM } = require("jsdom");

async function draw(url) {
  const get = globalThis.fetch;
  const { document } = new JSDOM(await (await get(url)).text(), { url }).window;
  Object.assign(globalThis, { document, fetch: (path) => get(new URL(path, url)) });
  console.warn = (problem) => {
    throw problem;
  };
  const before = document.body.textContent;
  const script = await (await get(document.querySelector("script").src)).text();
  await import(`data:text/javascript,${encodeURIComponent(`${script}\n//# sourceURL=page.js`)}`);
  while (document.body.textContent === before) await new Promise((done) => setTimeout(done, 20));
  process.stdout.write(document.body.textContent, () => process.exit(0));
}

draw(process.argv[2]);
