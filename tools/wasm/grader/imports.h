// What the grader asks of JavaScript. imports.js passes each call on to python_nodes.mjs.
#pragma once

extern "C" {

// Starts the learner's program for the node `name`. Returns the number of that incarnation.
int seedbed_start_node(const char* name);
// Gives it one line, and runs it until it waits for the next, or for at most `limit_ms`. Returns
// the four fields of a Step (python_runner.cc), separated by \x1e. The caller frees the text.
char* seedbed_step_node(int incarnation, const char* line, int limit_ms);
// Ends it. Returns the path of a file that it has written, or "". The caller frees the text.
char* seedbed_end_node(int incarnation);
void seedbed_note_progress(int passed_seeds);
}
