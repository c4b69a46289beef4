# Builds recorder.jar from the sources beside this file.
# The tests may run in an older JVM than Maven does. Only the compiler of Java 8 lacks --release.
# shellcheck shell=sh
set -e
cd "${0%/*}"
tools=${JAVA_HOME:+$JAVA_HOME/bin/}
set -- SeedbedRecorder.java SeedbedSuite.java
"${tools}javac" --release 8 "$@" 2>/dev/null || "${tools}javac" "$@"
echo 'Premain-Class: SeedbedRecorder' >manifest
"${tools}jar" cfm recorder.jar manifest ./*.class
