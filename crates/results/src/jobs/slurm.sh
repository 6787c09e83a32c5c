#!/bin/bash
#SBATCH --job-name=%NAME%
#SBATCH --array=1-%SHARDS%%LIMIT%
#SBATCH --requeue
#SBATCH --open-mode=append
%DIRECTIVE%#
# Submit the shards, and then a job that merges their results:
#   array=$(sbatch --parsable job.sh | cut -d ';' -f 1)
#   sbatch --array=1 --dependency="afterany:$array" job.sh merge

%ENTER%
if [[ "${1-}" == merge ]]; then
    exec %MERGE%
fi
exec %TASK%
