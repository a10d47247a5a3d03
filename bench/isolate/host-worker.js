// A Worker that starts other Workers. The first request with a new isolate ID loads the program into a fresh isolate.
export default {
  async fetch(request, { LOADER, DATE, PROGRAMS, VARIABLES }) {
    const { program, isolateId, action } = await request.json();
    const isolate = LOADER.get(`${program} ${isolateId}`, () => ({
      compatibilityDate: DATE,
      mainModule: "main.js",
      modules: { "main.js": PROGRAMS[program] },
      env: VARIABLES,
    }));
    return isolate.getEntrypoint().fetch(`http://isolate/${action}`);
  },
};
