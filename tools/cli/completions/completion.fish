# PROGRAM completion fish > ~/.config/fish/completions/PROGRAM.fish
function __FUNCTION
  PROGRAM completion --words (commandline -opc)[2..-1] (commandline -ct) 2>/dev/null
end
complete -c PROGRAM -a '(__FUNCTION)'
