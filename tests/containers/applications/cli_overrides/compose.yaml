services:
  default: {build: .}
  flags: {build: ., command: "--port 81 'two words' $$HOME"}
  replaced: {build: ., entrypoint: [echo, "no inherited command:"]}
  elsewhere: {build: ., working_dir: /made/on/start, command: [pwd]}
