# Nothing here is a part of learn_test. NAME.py, .cc, .txt and .textproto solve the exercise NAME;
# each FILE.wrong lists the changes that make a wrong solution of FILE: the name of the mistake,
# then what is taken out (-) and what is put in its place (+).
