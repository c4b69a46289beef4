# Nothing here is a part of learn_test. NAME.py, NAME.cc and NAME.txt solve the exercise NAME, and
# each FILE.wrong lists the changes that make a wrong solution of FILE: the name of the mistake,
# then what is taken out (-) and what is put in its place (+).
