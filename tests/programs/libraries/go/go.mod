module hunts

go 1.19

require seedbed v0.0.0

replace seedbed => ../../../../nodes/go/seedbed
