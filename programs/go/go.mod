// Without this file, Go would take these folders in node_modules for packages of the project around them.
module faultline
