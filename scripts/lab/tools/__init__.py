"""What installs the tools, lints, and runs the tests."""
