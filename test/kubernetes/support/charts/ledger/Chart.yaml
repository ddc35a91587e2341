apiVersion: v2
name: ledger
description: A database that keeps what it is told, with its backups, an agent on every node and a front that grows
version: 1.0.0
