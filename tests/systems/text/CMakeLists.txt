add_subdirectory(definition)
seedbed_test(text DEPENDS seedbed::text text_definition LABELS slow)
