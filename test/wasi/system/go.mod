module system

go 1.24
