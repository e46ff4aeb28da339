# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks that queues continue where the release left them. applications/Queues.java lists the jobs and their states.

write_queues() {
  quietly old topic create "dead-jobs$round" --partitions 1 --config errors.deadletterqueue.group.enable=true
  quietly application Queues write
  await_output "dead letters" "rejected rejected" values old "dead-jobs$round"
}

# A redelivery reads the headers of each dead letter, and compares the dead letter with its original.
check_redelivery() { # JOBS
  quietly "$checker" dead-letter redeliver "dead-jobs$round" --yes
  # The release prints the redeliveries of every group.
  equal "redelivered jobs" "$1" "$(values old "unordered$round" | sed 's/.*behind-locked //')"
}

check_upgraded_queues() {
  quietly application Queues upgraded
  check_redelivery "rejected retried"
  passed "queues keep their settings, finished jobs, attempts, locks, scheduled jobs and dead letters"
}

check_restored_queues() {
  quietly application Queues restored
  check_redelivery rejected
  passed "restored queues have their settings, unfinished jobs, scheduled jobs and dead letters"
}
