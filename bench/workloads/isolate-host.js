// A Worker that starts other Workers. Each request loads the named program into a fresh isolate.
let count = 0;

export default {
  async fetch(request, { LOADER, DATE, PROGRAMS }) {
    const program = PROGRAMS[await request.text()];
    const isolate = LOADER.get(`${count++}`, () => ({
      compatibilityDate: DATE,
      mainModule: "main.js",
      modules: { "main.js": program },
    }));
    return isolate.getEntrypoint().fetch("http://isolate/");
  },
};
