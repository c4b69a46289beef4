find_package(ZLIB REQUIRED)
# zlib.h has a crc32() of its own, and ZLIB_CONST must precede it.
seedbed_library(formats DEPENDS seedbed::history ALONE gzip.cc)
target_link_libraries(seedbed_formats PRIVATE ZLIB::ZLIB)
