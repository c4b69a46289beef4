"""Builds and cooperative nodes run natively, and must not change the host's files."""

import shutil
from pathlib import Path

from harness import FOUND, PASS, REFUSED, full, quick, slow
from machines import GO_CACHE, OTHER_USER, in_namespace
from projects import SUITE, Project, contents

BUILD_NOTE = "building outside of the simulation"
COPY_NOTE = "a copy of the project"


class Places(Project):
    def each_place(self):
        """Yields True where Seedbed must use a copy."""
        self.server.run(0, self.tool("cc"), "-o", self.place / "refusing",
                        Path(__file__).with_name("refusing.c"))
        user = in_namespace(
            f'exec unshare --user --map-user={OTHER_USER} --map-group={OTHER_USER} "$@"')
        for name, prefix in [("overlay", user), ("copy", [*user, self.place / "refusing"])]:
            self.server.prefix = prefix
            yield name == "copy"


@slow
class Builds(Places):
    @quick
    def test_a_script_is_asked_for_its_version_in_a_simulation(self):
        before = contents(self.server.folder)
        self.server.seedbed(REFUSED, *SUITE, "--", "./damage.sh")
        self.assert_unchanged(before)

    def test_the_tests_of_an_unknown_runner_change_nothing(self):
        self.add_npm("")
        self.server.write("package.json", '{"scripts": {"test": "./damage.sh"}}')
        before = contents(self.server.folder)
        self.server.seedbed(REFUSED, *SUITE, "--", "npm", "test")
        self.assert_unchanged(before)

    def test_only_the_tests_see_what_a_build_has_changed(self):
        self.script("build.sh", f"""
            #!/bin/sh -e
            ./damage.sh
            mkdir dist
            echo 'module.exports = 7' > dist/seven.js
            echo cached > "$HOME/.cache/tool"
            rm -f "$HOME/letter" ../beside {self.server.folder}/package.json.old || true
            """)
        self.add_npm('if (require("./dist/seven.js") != 7 || fs.existsSync("dev.db")) throw 1',
                     pretest="./build.sh")
        home = Path(self.server.variables["HOME"])
        precious = [home / "letter", self.server.folder.parent / "beside"]
        for file in *precious, "package.json.old", home / ".cache/tool":
            self.server.write(file, "kept\n")
        before = contents(self.server.folder)
        for is_copy in self.each_place():
            self.server.write(home / ".cache/tool", "")
            text = self.server.seedbed(PASS, *SUITE, "--", "npm", "test").text
            self.assertRegex(text, BUILD_NOTE + ".*npm test")
            self.assertEqual(COPY_NOTE in text, is_copy, text)
            self.assert_unchanged(before)
            self.assertEqual([file.exists() for file in precious], [True, True])
            self.assertEqual((home / ".cache/tool").read_text(), "cached\n")

    def test_readers_of_a_reproducer_name_a_missing_variable_and_run_no_script(self):
        self.server.write(".env", "NODE_LICENCE=madeup-licence-4711\n")
        self.add_npm("throw 1", pretest="./damage.sh")
        self.server.edit("package.json", "node --test", "node --env-file=.env --test")
        before = contents(self.server.folder)
        self.server.seedbed(FOUND, *SUITE, "--record", "../found", "--", "npm", "test")
        kept, = (self.server.folder / "../found").glob("*.repro")
        self.assertNotIn("madeup-licence", kept.read_text())
        text = self.server.seedbed(None, "replay", kept).text
        self.assertIn("NODE_LICENCE", text)
        self.assertNotIn(BUILD_NOTE, text)
        self.server.seedbed(FOUND, "replay", kept, NODE_LICENCE="madeup-licence-4711")
        self.assert_unchanged(before)

    @full
    def test_a_reproducer_is_built_again_when_the_built_files_are_gone(self):
        self.add_npm('if (require("./made.js") == 7) throw 1',
                     pretest="echo 'module.exports = 7' > made.js")
        self.server.seedbed(FOUND, *SUITE, "--record", "../found", "--", "npm", "test")
        kept, = (self.server.folder / "../found").glob("*.repro")
        self.server.seedbed(PASS, "pack", kept, "--out", "../a.bundle")
        shutil.rmtree(self.place / "tmp")
        (self.place / "tmp").mkdir()
        self.server.seedbed(FOUND, "replay", "../a.bundle")
        self.assertIn(BUILD_NOTE, self.server.seedbed(FOUND, "replay", kept).text)
        self.server.edit("package.json", "= 7", "= 8")
        self.server.seedbed(PASS, "regress", "../found", "--nearby", "1")


@full
class CompiledSuites(Places):
    def test_cargo_keeps_only_its_target_folder(self):
        self.tool("cargo")
        self.server.variables["RUSTUP_HOME"] = str(Path.home() / ".rustup")
        self.server.write("Cargo.toml", '[package]\nname = "shop"\nversion = "0.1.0"\n')
        self.server.write("build.rs", """
            fn main() {
                assert!(std::process::Command::new("./damage.sh").status().unwrap().success());
            }
            """)
        self.server.write("src/lib.rs", "#[test]\nfn a() {}\n")
        before = contents(self.server.folder)
        for is_copy in self.each_place():
            self.server.seedbed(PASS, *SUITE, "--", "cargo", "test", "--offline")
            self.assertEqual((self.server.folder / "target/debug").exists(), not is_copy)
            shutil.rmtree(self.server.folder / "target", ignore_errors=True)
            self.assert_unchanged(before)

    def test_cargo_generates_a_discarded_source_again(self):
        self.tool("cargo")
        self.server.variables["RUSTUP_HOME"] = str(Path.home() / ".rustup")
        self.server.write("Cargo.toml", '[package]\nname = "shop"\nversion = "0.1.0"\n')
        self.server.write("build.rs", """
            fn main() {
                println!("cargo:rerun-if-changed=notes.txt");
                std::fs::write("src/made.rs", "").unwrap();
            }
            """)
        self.server.write("src/lib.rs", "mod made;\n#[test]\nfn a() {}\n")
        for target in None, str(self.place / "target"):
            for _ in range(2):
                self.server.seedbed(PASS, *SUITE, "--", "cargo", "test", "--offline",
                                    CARGO_TARGET_DIR=target)
            self.server.run(0, "cargo", "test", "--offline", CARGO_TARGET_DIR=target)
            (self.server.folder / "src/made.rs").unlink()

    def test_a_temporary_path_of_go_is_public(self):
        self.tool("go")
        self.server.write("go.mod", "module shop\n\ngo 1.19\n")
        self.server.write("a_test.go",
                          'package shop\nimport "testing"\nfunc TestA(t *testing.T) { t.Fail() }\n')
        self.server.seedbed(FOUND, *SUITE, "--record", "found", "--", "go", "test",
                            "-coverprofile=c.out", GOCACHE=GO_CACHE)
        self.server.seedbed(FOUND, "replay", *self.server.folder.glob("found/*.repro"))

    def test_go_runs_no_test_natively(self):
        self.tool("go")
        self.server.write("go.mod", "module shop\n\ngo 1.19\n")
        self.server.write("a_test.go", """
            package shop
            import ("os"; "testing")
            func init() { os.Remove("dev.db") }
            func TestA(t *testing.T) { if _, e := os.Stat("notes.txt"); e != nil { t.Fatal(e) } }
            """)
        before = contents(self.server.folder)
        for _ in self.each_place():
            self.server.seedbed(PASS, *SUITE, "--", "go", "test", "./...", GOCACHE=GO_CACHE)
            self.assert_unchanged(before)


@slow
class Nodes(Project):
    RUN = ("run", "echo.textproto", "--seed", "1")

    def test_a_node_that_writes_late_has_the_run_of_a_supervised_one(self):
        self.add_node('len(seen) < 4 or open("dev.db", "w").write("") or '
                      'open("dev.db").read() == "" or seen.append("not written")')
        before = contents(self.server.folder)
        hashes = {self.server.json(PASS, *self.RUN, *level)["trace_hash"]
                  for level in ([], ["--level", "supervised"])}
        self.assertEqual(len(hashes), 1)
        self.assert_unchanged(before)

    def test_a_checker_changes_nothing(self):
        self.script("check.sh", "#!/bin/sh -e\n./damage.sh\necho '{\"findings\": []}'\n")
        self.add_node("pass", 'checker { command: "./check.sh" }')
        before = contents(self.server.folder)
        self.server.seedbed(PASS, *self.RUN)
        self.assert_unchanged(before)

    def test_a_note_says_if_the_files_are_real(self):
        self.add_node("pass")
        self.assertNotIn("not private", self.server.seedbed(PASS, *self.RUN).text)
        native = self.server.seedbed(None, *self.RUN, "--level", "unmodified")
        self.assertIn("not private", native.text)
