# Starts a program with a cluster from a shell that ends when the cluster runs, and prints its output.
mkfifo started
sh -c 'node background.mjs & read -r _ <started' | cat
