// The functions of imports.h, as a library of Emscripten. `nodes` is a PythonNodes.
/* global addToLibrary, Module, UTF8ToString, stringToNewUTF8 */
addToLibrary({
  seedbed_start_node: (name) => Module["nodes"].start(UTF8ToString(name)),

  seedbed_step_node__deps: ["$stringToNewUTF8"],
  seedbed_step_node: (incarnation, line, limitMs) =>
    stringToNewUTF8(Module["nodes"].step(incarnation, UTF8ToString(line), limitMs)),

  seedbed_end_node__deps: ["$stringToNewUTF8"],
  seedbed_end_node: (incarnation) => stringToNewUTF8(Module["nodes"].end(incarnation)),

  seedbed_note_progress: (passedSeeds) => Module["onProgress"](passedSeeds),
});
