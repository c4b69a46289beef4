# For each line of input, prints a row for each message that waits in a queue of RabbitMQ.
# shellcheck shell=sh
call=$(dirname "$(readlink -f "$(command -v erl)")")/erl_call
while read -r _; do
  echo seedbed_begin
  "$call" -sname rabbit@localhost -c test -fetch_stdout -no_result_term -e <<'END' || exit
[io:format("~s\t{\"message\": \"waiting\"}~n", [re:replace(Name, "^amq\\.gen-.*", "*")])
 || Queue <- rabbit_amqqueue:list(), {_, _, _, Name} <- [amqqueue:get_name(Queue)],
    {ok, Count, _} <- [rabbit_amqqueue:stat(Queue)], _ <- lists:seq(1, Count)].
END
  echo seedbed_end
done
