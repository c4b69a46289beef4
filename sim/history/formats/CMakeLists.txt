if(NOT EMSCRIPTEN)
  find_package(ZLIB REQUIRED)
endif()
# A lean program has the table of formats and the decoding of files, but none of the readers.
set(common duplicates.cc encoding.cc format.cc gzip.cc plain_text.cc time_order.cc utf8.cc)
# zlib.h has a crc32() of its own, and ZLIB_CONST must precede it.
seedbed_library(formats DEPENDS seedbed::history ONLY ${common} ALONE gzip.cc)
target_link_libraries(seedbed_formats PRIVATE ZLIB::ZLIB)
seedbed_library(format_readers DEPENDS seedbed::formats EXCEPT ${common})
seedbed_link_optional(seedbed_formats seedbed::format_readers)
