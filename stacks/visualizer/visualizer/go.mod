module visualizer

go 1.27
