seedbed_library(learn DEPENDS seedbed::run seedbed::explore seedbed::report COLD)
