# Leaves only the folder of the bundled libraries in the RPATH of PROGRAM. The compilers of
# conda-forge always add the folder of their own libraries.
file(RPATH_SET FILE ${PROGRAM} NEW_RPATH "$ORIGIN/../lib/seedbed")
