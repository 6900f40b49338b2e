// Without this file, Go would take the examples in node_modules for packages of the project around them.
module examples
