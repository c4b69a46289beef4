package main

func main() {
	node := NewNode()
	node.On("echo", func(request Message) {
		node.Reply(request, Body{"echo": request.Body["echo"]})
	})
	node.Run()
}
