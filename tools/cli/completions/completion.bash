# In ~/.bashrc: eval "$(PROGRAM completion bash)"
_FUNCTION() {
  mapfile -t COMPREPLY < <("${COMP_WORDS[0]}" completion --words "${COMP_WORDS[@]:1:COMP_CWORD}" \
    2>/dev/null)
}
complete -o default -F _FUNCTION PROGRAM
